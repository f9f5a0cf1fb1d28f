#!/bin/sh
# Runs one shard of a sweep on each host, copies the shards here, and merges them into the folder `all`.
#
#   sh examples/shard-over-ssh.sh examples/sweep-rules.yaml alpha beta
#
# Each host needs a copy of the project, including the experiment, in ~/murmuration. The experiment must set `seed`, and
# its path can't contain spaces. If SSH disconnects, the shards keep running on their hosts. Let them finish before you
# run this script again, which resumes any unfinished shards.
#
# With Slurm, you don't need this script. Submit a job array (`--array=1-8`) from a shared folder, and run the sweep
# with `--jobs 1 --shard $SLURM_ARRAY_TASK_ID/8 --out part-$SLURM_ARRAY_TASK_ID`. Make the merge job depend on
# `afterany` rather than `afterok`, because a shard with a failed run exits with 1.
experiment=${1:?Usage: shard-over-ssh.sh EXPERIMENT HOST...}
shift

part=0
for host in "$@"; do
  part=$((part + 1))
  ssh "$host" "cd murmuration && node cmd/run.js --config $experiment --shard $part/$# --out part-$part" < /dev/null &
done
wait

part=0
for host in "$@"; do
  part=$((part + 1))
  scp -qr "$host:murmuration/part-$part" .
done
node cmd/run.js --config "$experiment" --merge part-* --out all
