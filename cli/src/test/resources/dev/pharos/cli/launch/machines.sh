# shellcheck shell=bash
# Simulates the machines 10.0.0.N inside a test's own namespaces. Each has a network namespace, and its own /var/lib and
# /etc/default. The functions ssh and systemctl let a page of the documentation run unchanged.

export PATH=$PWD/bin:$PATH:/usr/sbin:/sbin MACHINES=$PWD/machines
ip link set lo up
ip link add lan type bridge
ip address add 10.0.0.100/24 dev lan
ip link set lan up

# The copy of /etc can get new entries.
mkdir etc
mount -t tmpfs -o mode=755 none etc
cp -a /etc/. etc 2>/dev/null || true
mkdir -p etc/pharos-backup etc/default
mount --bind etc /etc
mount -t tmpfs none /var/cache

for n in 1 2 3 4 5 6 9; do
    machine=$MACHINES/10.0.0.$n
    mkdir -p "$machine/lib" "$machine/default"
    cp "$UNITS/pharos.default" "$machine/default/pharos"
    touch "$machine/net"
    unshare "--net=$machine/net" ip link add eth0 type veth peer name "to$n" netns $$
    nsenter "--net=$machine/net" sh -ec "ip address add 10.0.0.$n/24 dev eth0; ip link set eth0 up; ip link set lo up"
    ip link set "to$n" master lan up
done

ssh() {
    local machine=$MACHINES/${1#root@}
    PHAROS_CREDENTIALS='' MACHINE=$machine TAR_OPTIONS=--no-same-owner nsenter "--net=$machine/net" unshare --mount \
        bash -ec "mount --bind $machine/lib /var/lib; mount --bind $machine/default /etc/default; ${*:2}"
}

# Runs the ExecStart of a shipped unit, with its environment.
systemctl() {
    local unit=${*: -1}
    [[ $1 != enable || $2 == --now ]] || return 0
    if [[ -e $MACHINE/process ]]; then
        kill "$(<"$MACHINE/process")" 2>/dev/null || true
        flock "$MACHINE/running" rm "$MACHINE/process"
    fi
    [[ $1 != stop && $1 != disable ]] || return 0
    set -a
    eval "$(sed -n 's/^Environment=//p' "$UNITS/$unit.service")"
    # shellcheck disable=SC1090
    . "/etc/default/$unit"
    mkdir -p "/var/lib/$(sed -n 's/^StateDirectory=//p' "$UNITS/$unit.service")"
    flock --no-fork "$MACHINE/running" sh -c "$(sed -n 's|^ExecStart=/opt/pharos/bin/|exec |p' "$UNITS/$unit.service")" \
        >>"$MACHINE/log" 2>&1 &
    echo $! >"$MACHINE/process"
}
export -f systemctl
