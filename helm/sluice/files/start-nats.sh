# Runs its arguments with quoted passwords. It needs only BusyBox.
# NATS reads a variable as a part of its configuration, where `;` or `}` would end the value.
for user in WATCHER ASSIGNER BGP AWS_SYNC PUBLISHER SRE; do
  # A pod that was kept in an upgrade lacks the variable of a new user, and must still start.
  unknown=$(od -An -v -N24 -tx1 /dev/urandom | tr -d ' \n')
  eval "password=\${NATS_PASSWORD_$user-\$unknown}"
  escaped=$(printf %s "$password" | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
  # NATS takes an empty password for none, so a failure here must not lead to one.
  [ -n "$escaped" ] && export "NATS_PASSWORD_$user=\"$escaped\""
done
folder=$(dirname "$0")
if [ -f "$folder/follow.sh" ]; then sh "$folder/follow.sh" $$ "$folder/nats.conf" & fi
exec "$@"
