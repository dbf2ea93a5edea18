"""A real Kubernetes control plane in the network of containers.py: etcd, kube-apiserver and kube-controller-manager."""

import json
import os
import secrets
import ssl
import subprocess
import urllib.error
import urllib.request
from pathlib import Path

from containers import NETWORK, until

CHECKOUT = Path(__file__).resolve().parents[4]
CHART = CHECKOUT / "deploy/helm/millrace"
NAMESPACE = "queues"
ADDRESS = NETWORK + "1"
PORT = 6443
URL = "https://%s:%d" % (ADDRESS, PORT)

# where .ci/install installs the programs
CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"), "millrace")
os.environ["PATH"] += ":%s:%s" % (CACHE / "kubernetes/bin", CACHE / "s3-servers/bin")


def run(*words, text=""):
    """The output of a command that must succeed; `text` is its input."""
    result = subprocess.run(words, input=text, capture_output=True, text=True, timeout=900)
    assert result.returncode == 0, "%s fails: %s%s" % (words, result.stdout, result.stderr)
    return result.stdout


def kubectl(*words, text=""):
    return run("kubectl", *words, text=text)


def helm_upgrade(values, *options):
    return run("helm", "upgrade", "--install", "millrace", CHART, "--values=-", "--timeout=12m", *options,
               text=json.dumps(values))


def create_secret(name, data):
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}
    kubectl("apply", "--filename=-", text=json.dumps(secret))


def issue_certificate(path, names, issuer=None):
    """Writes PATH.key and PATH.crt. `names` are like DNS:example.org. Without an issuer, it is a CA certificate."""
    signing = ["-CA", "%s.crt" % issuer, "-CAkey", "%s.key" % issuer, "-addext", "basicConstraints=CA:FALSE"]
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
        "-subj", "/CN=" + path.name, "-addext", "subjectAltName=" + ",".join(names),
        "-keyout", "%s.key" % path, "-out", "%s.crt" % path, *(signing if issuer else []))


class ControlPlane:
    """Enforces RBAC and the "restricted" pod security standard."""

    def __init__(self, work):
        self.work = work
        self.processes = []
        self.token = secrets.token_hex()
        issue_certificate(work / "api", ["IP:" + ADDRESS])
        self.certificate = (work / "api.crt").read_text()
        self.tls = ssl.create_default_context(cadata=self.certificate)
        (work / "tokens").write_text("%s,test,test,system:masters\n" % self.token)
        self._write_kubeconfig()
        self.start("etcd", "--data-dir=etcd", "--unsafe-no-fsync")
        self.start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=" + ADDRESS,
                   "--advertise-address=" + ADDRESS, "--endpoint-reconciler-type=none", "--authorization-mode=RBAC",
                   "--token-auth-file=tokens", "--tls-cert-file=api.crt", "--tls-private-key-file=api.key",
                   "--service-account-key-file=api.crt", "--service-account-signing-key-file=api.key",
                   "--enable-priority-and-fairness=false",
                   "--service-account-issuer=" + URL, "--service-cluster-ip-range=10.12.0.0/24")
        until("the API server", self._is_ready, 180)
        self.start("kube-controller-manager", "--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0",
                   "--controllers=statefulset,serviceaccount,disruption,job,endpoint,garbagecollector")
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.request("POST", "/api/v1/namespaces", {"metadata": {"name": NAMESPACE, "labels": labels}})

    def _write_kubeconfig(self):
        file = self.work / "kubeconfig"
        file.write_text(json.dumps({
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}],
            "clusters": [{"name": "test", "cluster": {"server": URL, "certificate-authority": "api.crt"}}],
            "users": [{"name": "test", "user": {"token": self.token}}]}))
        os.environ.update(KUBECONFIG=str(file), KUBECACHEDIR=str(self.work / "cache"), NO_PROXY="*", no_proxy="*")

    def start(self, program, *arguments, **environment):
        with open(self.work / (program + ".log"), "w") as log:
            self.processes.append(subprocess.Popen(
                [program, *arguments], cwd=self.work, env=os.environ | environment, stdout=log, stderr=log))

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def _is_ready(self):
        for process in self.processes:
            assert process.poll() is None, (self.work / (process.args[0] + ".log")).read_text()
        try:
            return urllib.request.urlopen(URL + "/readyz", context=self.tls, timeout=10).status == 200
        except OSError:
            return False

    def request(self, method, path, body=None):
        """The response, or None for status 404. A relative path is in the namespace, as in pods/millrace-0."""
        if not path.startswith("/"):
            group = "apis/apps" if path.startswith("statefulsets") else "api"
            path = "/%s/v1/namespaces/%s/%s" % (group, NAMESPACE, path)
        headers = {"Authorization": "Bearer " + self.token,
                   "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        request = urllib.request.Request(URL + path, body and json.dumps(body).encode(), headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=60) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return None
            raise

    def get(self, path):
        return self.request("GET", path)

    def evict(self, pod):
        """Whether the disruption budget has allowed it."""
        try:
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
            return self.request("POST", "pods/%s/eviction" % pod, eviction) is not None
        except urllib.error.HTTPError as error:
            if error.code == 429:
                return False
            raise
