# What the commands of docs/operations/raft.md find around them: services, and faults.
set -euo pipefail
trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT
NODE=(none "$@")
declare -a pids
# Most of the time goes into starting JVMs: they share the classes that one command archives.
export QUICK='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:SharedArchiveFile=classes.jsa -Xlog:disable --enable-native-access=ALL-UNNAMED'

cat >quorate <<'EOF'
#!/usr/bin/env bash
shift
tool=operator.OperatorTool
[ "$1" != recover ] || { tool=RecoverTool && shift; }
[ "$1" != restore ] || { tool=RestoreTool && shift; }
exec "$JAVA" $QUICK "io.quorate.raft.$tool" "$@"
EOF
chmod +x quorate

# Like an ordinary systemd unit, a start returns before the node listens.
systemctl() { # start|stop|restart|kill unit...
  local verb=$1 id
  shift
  for id in "${@#*@}"; do
    if [ "$verb" != start ]; then
      kill "$([ "$verb" = kill ] && echo -KILL || echo -TERM)" "${pids[id]}"
      wait "${pids[id]}" || true
    fi
    if [[ $verb = *start ]]; then
      "$JAVA" $QUICK io.quorate.raft.ManualNode $$ "$id" "${NODE[@]:1}" >>"log-$id" 2>&1 &
      pids[id]=$!
    fi
  done
}

# The two other ways to restore, which "quorate raft --help" describes.
other_restores() {
  before 'Restore on one node'
  systemctl stop counters@7 counters@8 counters@9
  for node in 7 8 9; do mv "node-$node" "previous-$node"; done
  file=$(ls backup/snapshots-0/*.snapshot | tail -n 1)
  ./quorate raft restore "$file" node-7 --group 0 --node 7
  systemctl start counters@7
  ./quorate raft status "${NODE[7]}" --wait
  for new in 8 9; do
    systemctl start "counters@$new"
    until ./quorate raft members "${NODE[new]}"; do sleep 1; done
    ./quorate raft add "${NODE[7]}" --node "$new" --at "${NODE[new]}"
  done
  ./quorate raft status "${NODE[7]}" --wait
  after
  before 'Restore by copying'
  systemctl stop counters@7 counters@8 counters@9
  for node in 7 8 9; do mv "node-$node" "old-$node" && cp -r backup "node-$node"; done
  systemctl start counters@7 counters@8 counters@9
  ./quorate raft status "${NODE[7]}" --wait
  after
}

before() { # heading
  if [ "$1" = 'When a majority is lost' ]; then other_restores; fi
  echo "# $1" | tee -a acks
  case $1 in
  Grow) QUICK="$QUICK -XX:+AutoCreateSharedArchive" ./quorate raft status "${NODE[1]}" || true ;;
  'Replace a dead node')
    ./quorate raft transfer "${NODE[1]}" --node 3
    systemctl kill counters@3
    ;;
  'Disk full')
    ./quorate raft transfer "${NODE[7]}" --node 7
    touch node-7/ballast
    until [[ $(./quorate raft status "${NODE[8]}") = *'node '[89]' leads'*'node 7 has a full disk'* ]]; do :; done
    ;;
  'Slow disk')
    # An earlier backup, which the restores must not choose.
    mkdir -p backup/snapshots-0
    cp "$(./quorate raft snapshot "${NODE[8]}")" backup/snapshots-0/
    ./quorate raft transfer "${NODE[9]}" --node 9
    touch node-9/slow
    ;;
  'When a majority is lost') systemctl kill counters@8 counters@9 ;;
  esac
}

# Waits until the group has taken more writes.
after() {
  local enough=$(($(wc -l <acks) + 10))
  while [ -e node-1 ] && [ "$(wc -l <acks)" -lt "$enough" ]; do sleep 0.05; done
}
