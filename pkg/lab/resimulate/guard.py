"""Stops a simulated Python program just before its first side effect, and says why in a file called "blocked".

side-effects.ts installs this as `sitecustomize`, which Python imports before any script. It prevents accidents, and
isn't a sandbox. If you run it as a script, its exit code says whether Python had already loaded it."""

import os
import sys

FOLDER = os.path.dirname(__file__)
MARKER = os.path.join(FOLDER, "blocked")
HARMLESS = (MARKER, os.devnull, "/dev/stdout", "/dev/stderr", ":memory:")
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC

# See https://docs.python.org/3/library/audit_events.html.
CALLS = {
    *("os.chmod", "os.chown", "os.link", "os.remove", "os.rename", "os.rmdir", "os.symlink", "os.truncate", "os.utime"),
    *("os.exec", "os.kill", "os.killpg", "os.posix_spawn", "os.spawn", "os.system", "subprocess.Popen"),
    *("socket.connect", "socket.sendmsg", "socket.sendto", "sqlite3.connect", "syslog.syslog"),
}

# These modules write from native code, which raises no audit events.
NATIVE_WRITERS = {
    *("_dbm", "_gdbm", "duckdb", "lmdb", "plyvel", "psycopg", "psycopg2", "zmq"),
    *("h5py", "netCDF4", "polars", "pyarrow.parquet", "tables"),
}


def side_effect(event, args):
    if event == "open" and args[2] & WRITING and not isinstance(args[0], int) and args[0] not in HARMLESS:
        return f"writes to {args[0]}"
    if event == "os.mkdir" and not os.path.isdir(args[0]):
        return f"creates {args[0]}"
    if event == "import" and args[0] in NATIVE_WRITERS:
        return f"imports {args[0]}"
    if event in CALLS and args[0] not in HARMLESS:
        return f"calls {event}"
    return None


def guard(event, args):
    effect = side_effect(event, args)
    if effect is not None:
        try:
            with open(MARKER, "a", encoding="utf-8") as file:
                print(effect, file=file)
        finally:
            os._exit(1)  # The program could catch an exception.


def load_hidden_module():
    """Loads the installation's own sitecustomize, if it has one."""
    sys.path.remove(FOLDER)
    ours = sys.modules.pop("sitecustomize")
    try:
        import sitecustomize  # noqa: F401
    except ImportError:
        sys.modules["sitecustomize"] = ours


if __name__ == "__main__":
    sys.exit(0 if hasattr(sys, "murmuration_guard") else 1)

sys.dont_write_bytecode = True
load_hidden_module()
sys.addaudithook(guard)
sys.murmuration_guard = guard
