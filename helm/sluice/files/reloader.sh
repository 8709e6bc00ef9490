# Runs beside nats-server, and makes it read its certificates again when they change.
folder=$1 pid_file=$2
# Unknown at first: the server may have started long before this process.
loaded=
while sleep 5; do
  current=$(cat "$folder/tls.crt" "$folder/tls.key" "$folder/ca.crt") || continue
  if [ "$current" != "$loaded" ] && nats-server --signal "reload=$pid_file"; then
    loaded=$current
    echo 'asked NATS to read its certificates; its log has the result'
  fi
done
