#!/bin/sh
# Prints the plain manifest: sh deploy/kubernetes/generate.sh >deploy/kubernetes/millrace.yaml
set -eu
objects=$(helm template millrace "$(dirname "$0")/../helm/millrace" --set security.tokenSecret=millrace)
cat <<'END'
# A cluster of three nodes on Kubernetes 1.27 or newer. docs/operate/kubernetes.md describes how to use and to scale it.
# generate.sh makes this file from the Helm chart.
#
#   kubectl create secret generic millrace --from-literal=token="$(openssl rand -hex 32)"
#   kubectl apply -f millrace.yaml
END
printf '%s\n' "$objects" | sed -e '/^# Source: /d' -e 's/ *$//'
