#!/bin/bash
# Builds and controls four hosts in Linux namespaces. `test-bed.ts` calls one of these functions at a time.
#
# The hosts are plugged into a switch that has a network namespace of its own, so they have no link or route to this
# machine's network. Their files are on a private tmpfs, and their processes are in a private PID namespace, so the
# kernel removes everything when `start` returns or is killed.
#
# Every host has an SSH server, the user `lab`, and its own /etc, /home, and /tmp. It can read the project at
# /opt/murmuration and the fixtures at /opt/fixtures.
set -eu

bed=/run/murmuration-test-bed
user_id=7700
user_path=/opt/bin:/usr/bin:/bin
lifetime_seconds=300
declare -A numbers=([alpha]=1 [beta]=2 [gamma]=3 [delta]=4)

# Runs until stdin closes. VERSIONS is `4`, `6`, or `46`, for the IP versions that the network has.
start() {
  local versions=$1 project=$2 fixtures=$3 node=$4 host
  mount -t tmpfs -o mode=755 run /run
  mkdir -p /run/sshd $bed/{etc,lab/{.ssh,node_modules},opt/{murmuration,fixtures,bin}}
  touch $bed/opt/bin/node
  mount --bind -o ro "$project" $bed/opt/murmuration
  mount --bind -o ro "$fixtures" $bed/opt/fixtures
  mount --bind -o ro "$node" $bed/opt/bin/node
  ln -s /opt/murmuration $bed/lab/node_modules/murmuration
  write_names "$versions"
  write_logins
  ip link add switch up type bridge
  for host in "${!numbers[@]}"; do
    mkdir -p "$bed/$host/home"
    cp -a $bed/etc "$bed/$host/etc"
    cp -a $bed/lab "$bed/$host/home/lab"
    boot "$host"
  done
  echo ready
  read -rt $lifetime_seconds
}

# Names come only from /etc/hosts, so no host ever sends a DNS query.
write_names() {
  local versions=$1 host
  echo 127.0.0.1 localhost > $bed/etc/hosts
  for host in "${!numbers[@]}"; do
    [[ $versions != *4* ]] || echo "10.77.0.${numbers[$host]} $host"
    [[ $versions != *6* ]] || echo "fd77::${numbers[$host]} $host"
  done >> $bed/etc/hosts
  echo multi on > $bed/etc/host.conf
  printf '%s: files\n' passwd group hosts > $bed/etc/nsswitch.conf
  touch $bed/etc/resolv.conf
}

write_logins() {
  printf '%s\n' 'root:*:0:0::/:/bin/sh' 'sshd:*:7701:7701::/run/sshd:/bin/false' \
    "lab:*:$user_id:$user_id::/home/lab:/bin/bash" > $bed/etc/passwd
  ssh-keygen -q -t ed25519 -N '' -C test -f $bed/host-key
  ssh-keygen -q -t ed25519 -N '' -C test -f $bed/lab/.ssh/id_ed25519
  cp $bed/lab/.ssh/{id_ed25519.pub,authorized_keys}
  echo "* $(cat $bed/host-key.pub)" > $bed/lab/.ssh/known_hosts
  printf '%s\n' "HostKey $bed/host-key" 'PidFile none' 'PasswordAuthentication no' \
    'Subsystem sftp internal-sftp' "SetEnv PATH=$user_path" > $bed/sshd_config
  chown -hR $user_id:$user_id $bed/lab
}

boot() {
  local host=$1 disk=$bed/$1 work address
  work=$(mktemp -d -p "$disk")
  mkfifo "$work.up"
  unshare --net --mount --uts --pid --mount-proc --kill-child bash -ec "
    hostname $host
    mount -t overlay -o lowerdir=/etc,upperdir=$disk/etc,workdir=$work etc /etc
    mount --bind $disk/home /home
    mount --rbind $bed/opt /opt
    mount -t tmpfs tmp /tmp
    mount -t tmpfs shm /dev/shm
    echo up
    sleep infinity & wait" < /dev/null > "$work.up" 2> "$work.log" &
  read -r < "$work.up" || { cat "$work.log" >&2; return 1; }
  pgrep -P $! > "$disk/init"
  disown
  ip link add "$host" up master switch type veth \
    peer name eth0 address "02:77:00:00:00:0${numbers[$host]}" netns "$(cat "$disk/init")"
  as_root "$host" ip link set lo up
  as_root "$host" ip link set eth0 up
  for address in $(awk -v host="$host" '$2 == host { print $1 }' $bed/etc/hosts); do
    case $address in
      *:*) as_root "$host" ip address add "$address/64" dev eth0 nodad ;;
      *) as_root "$host" ip address add "$address/24" dev eth0 ;;
    esac
  done
  as_root "$host" nft 'add table inet faults; add chain inet faults input { type filter hook input priority 0; }'
  as_root "$host" "$(command -v sshd)" -f $bed/sshd_config -E "$disk/sshd.log" &> /dev/null
}

# Pulls the cable first, so that the host can't close its connections.
power_off() {
  ip link delete "$1"
  kill -KILL "$(cat "$bed/$1/init")"
}

as_root() {
  nsenter --target "$(cat "$bed/$1/init")" --net --mount --uts --pid "${@:2}"
}

as_user() {
  as_root "$1" setpriv --reuid $user_id --regid $user_id --clear-groups \
    env -i HOME=/home/lab USER=lab PATH=$user_path bash -ec "cd; $2"
}

# Drops a percentage of a host's packets on arrival, so that the sender gets no error, as on a real network.
lose() {
  as_root "$1" nft add rule inet faults input iifname != lo numgen random mod 100 '<' "$2" counter drop
}

unplug() {
  ip link set "$1" nomaster
}

plug_in() {
  ip link set "$1" master switch
}

# Delays both directions of a host's link. We use VDE, because some kernels lack netem.
delay() {
  local host=$1 ms=$2
  ip tuntap add "$host-near" mode tap
  ip tuntap add "$host-far" mode tap
  ip link add "$host-bridge" up type bridge
  ip link set "$host" master "$host-bridge"
  ip link set "$host-near" up master "$host-bridge"
  ip link set "$host-far" up master switch
  {
    vde_switch --daemon --hub --tap "$host-near" --sock "$bed/$host/vde"
    setsid -f sh -c "sleep infinity | wirefilter -v $bed/$host/vde:tap://$host-far -d $ms"
  } < /dev/null &> "$bed/$host/vde.log"
}

if [ $$ != 1 ] && [ ! -d $bed ]; then
  echo "This script changes mounts and networks, so it only runs inside the test bed's namespaces." >&2
  exit 1
fi
"$@"
