# Stops the server when its configuration has changed. It needs only BusyBox.
# The kubelet then starts the container again in the same pod, so the history stays.
server=$1 config=$2
loaded=$(cat "$config")
while sleep 2 && kill -0 "$server" 2>/dev/null; do
  [ "$(cat "$config")" = "$loaded" ] && continue
  if nats-server -t --config "$config"; then
    kill -INT "$server"
    exit
  fi
  loaded=$(cat "$config")
done
