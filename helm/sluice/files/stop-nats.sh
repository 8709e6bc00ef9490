# The preStop hook of a NATS server (ADR 68). It needs only BusyBox.
# Kubernetes takes the pods of a dead node for Ready, and a rollout would go on and cost the majority.
servers=$1 pid_file=$2
monitor=8222 stopping=8223 patience=60

get() { timeout 2 wget -q -Y off -O - "http://$1:$monitor/$2" 2>/dev/null; }

# DNS may give clients the old address of a new pod for 30 s.
is_new() { get "$1" varz | grep -Eq '^  "uptime": "([12]?[0-9]|3[0-4])s"'; }

# Whether the majority would end with this server, and the others that are left will stay.
is_needed() {
  staying=0 current=0
  for ip in $(get 127.0.0.1 routez | sed -n 's/^ *"ip": "\(.*\)".*/\1/p' | sort -u); do
    if nc -w 1 "$ip" $stopping </dev/null >/dev/null 2>&1; then continue; fi
    case $ip in *:*) ip="[$ip]" ;; esac
    if get "$ip" healthz >/dev/null && ! is_new "$ip"; then current=$((current + 1)); fi
    if get "$ip" 'healthz?js-enabled-only=true' >/dev/null; then staying=$((staying + 1)); fi
  done
  # Servers that all answer may never become current, such as with a full disk.
  if [ $((staying + 1)) -ge "$servers" ]; then patience=$((patience - 1)); fi
  [ $patience -gt 0 ] && [ $((2 * current)) -le "$servers" ] && [ $((2 * (staying + 1))) -gt "$servers" ]
}

if [ "$servers" -gt 1 ]; then
  # An open port tells the others that this server is stopping, too.
  while nc -l -p $stopping; do :; done </dev/null >/dev/null 2>&1 &
  while is_needed; do sleep 1; done
  # The server passes on what it leads. It would then close one client every second.
  nats-server --signal "ldm=$pid_file"
  sleep 1.5
fi
nats-server --signal "quit=$pid_file"
