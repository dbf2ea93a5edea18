"""Runs containers of an image without a container engine, as root: each in namespaces of its own, with the user, the
environment and the read-only root directory that an engine would give it. They share a network with this process, and
find each other by name.

This file is also the program that enters a container: `containers.py start FILE` and `containers.py run FILE`.
"""

import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

NETWORK = "10.11.0."
MAX_LOG_LINES = 2000


def isolate():
    """Runs this script again in namespaces of its own. Everything that it starts ends with it."""
    if os.environ.get("ISOLATED"):
        return
    os.environ["ISOLATED"] = "yes"
    command = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", sys.executable]
    os.execvp(command[0], command + [os.path.abspath(sys.argv[0])] + sys.argv[1:])


def until(what, condition, seconds=90, interval=0.2):
    """Waits for a condition, and returns its value."""
    deadline = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError("waited %d s for: %s" % (seconds, what))
        time.sleep(interval)


def command(*words):
    subprocess.run(words, check=True, stdout=subprocess.DEVNULL)


class Engine:
    """An unpacked image, and the network of its containers."""

    def __init__(self, image, work):
        self.work = work
        self.root = os.path.join(work, "image")
        self.containers = []
        self.other_hosts = []
        unpacked = os.path.join(work, "layers")
        os.makedirs(unpacked)
        command("tar", "xf", image, "-C", unpacked)
        manifest = self._json(unpacked, "manifest.json")[0]
        self.tags = manifest["RepoTags"]
        self.config = self._json(unpacked, manifest["Config"])["config"]
        os.makedirs(self.root)
        for layer in manifest["Layers"]:
            command("tar", "xf", os.path.join(unpacked, layer), "-C", self.root)
        self._open_network()

    @staticmethod
    def _json(directory, name):
        with open(os.path.join(directory, name)) as file:
            return json.load(file)

    def _open_network(self):
        os.makedirs("/run/netns", exist_ok=True)
        command("mount", "-t", "tmpfs", "none", "/run/netns")
        command("ip", "link", "set", "lo", "up")
        command("ip", "link", "add", "containers", "type", "bridge")
        command("ip", "address", "add", NETWORK + "1/24", "dev", "containers")
        command("ip", "link", "set", "containers", "up")

    def create(self, name, **options):
        """A container that is known by name, and can be started."""
        container = Container(self, name, NETWORK + str(len(self.containers) + 2), **options)
        self.containers.append(container)
        return container

    def write_hosts(self):
        """Updates the /etc/hosts of all containers, and returns its path. Readers never find the file empty."""
        lines = ["127.0.0.1 localhost"]
        lines += [" ".join([container.address] + container.names) for container in self.containers]
        path = os.path.join(self.work, "hosts")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o644), "w") as file:
            file.write("\n".join(lines + self.other_hosts) + "\n")
            file.truncate()
        return path

    def publish(self, port, container, container_port):
        """Forwards a port of this machine to one of a container."""
        busybox = os.path.join(self.root, "bin/busybox")
        target = [busybox, "nc", container.address, str(container_port)]
        subprocess.Popen([busybox, "nc", "-ll", "-p", str(port), "-e"] + target, stderr=subprocess.DEVNULL)

    def stop(self):
        for container in self.containers:
            container.kill()


class Container:
    """
    names        what others call it, besides its own name
    arguments    of the entry point; or the whole command line, if entrypoint is empty
    environment  in addition to that of the image
    mounts       directories or files of this machine by their paths in the container
    groups       supplementary groups
    on_host      whether it uses the network of this machine
    """

    def __init__(self, engine, name, address, names=(), arguments=(), entrypoint=None, environment=None, mounts=None,
                 user=None, groups=(), on_host=False):
        self.engine = engine
        self.name = name
        self.address = address
        self.names = [name] + list(names)
        self.log = []
        self.process = None
        config = engine.config
        self.command = (config["Entrypoint"] if entrypoint is None else entrypoint) + list(arguments)
        variables = dict(entry.split("=", 1) for entry in config["Env"])
        variables.update(environment or {}, HOSTNAME=name, HOME="/var/lib/millrace")
        self.spec = {
            "root": engine.root,
            "base": os.path.join(engine.work, "root-" + name),
            "name": name,
            "user": user or [int(number) for number in config["User"].split(":")],
            "groups": list(groups),
            "environment": variables,
            "directory": config["WorkingDir"],
            "mounts": dict(mounts or {}),
        }
        self.on_host = on_host
        os.makedirs(self.spec["base"], exist_ok=True)
        for path, source in self.spec["mounts"].items():
            place = engine.root + path
            if os.path.isdir(source):
                os.makedirs(place, exist_ok=True)
            else:
                os.makedirs(os.path.dirname(place), exist_ok=True)
                open(place, "a").close()
        open(os.path.join(engine.root, "etc/hosts"), "a").close()
        if not on_host:
            self._connect()

    def _connect(self):
        command("ip", "netns", "add", self.name)
        command("ip", "link", "add", "to-" + self.name, "type", "veth", "peer", "name", "eth0", "netns", self.name)
        command("ip", "link", "set", "to-" + self.name, "master", "containers", "up")
        command("ip", "-n", self.name, "address", "add", self.address + "/24", "dev", "eth0")
        command("ip", "-n", self.name, "link", "set", "eth0", "up")
        command("ip", "-n", self.name, "link", "set", "lo", "up")

    def start(self):
        """Starts the command as process 1 of the container."""
        read, write = os.pipe()
        os.fchown(write, *self.spec["user"])  # as engines do, so that the container can open it again
        inside = [] if self.on_host else ["ip", "netns", "exec", self.name]
        self.process = subprocess.Popen(
            inside + ["unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child", sys.executable, __file__,
                      "start", self._write_spec(self.command)],
            stdin=subprocess.DEVNULL, stdout=write, stderr=write)
        os.close(write)
        threading.Thread(target=self._read_log, args=(read,), daemon=True).start()
        return self

    def _read_log(self, pipe):
        with os.fdopen(pipe, errors="replace") as lines:
            for line in lines:
                self.log.append(line.rstrip())
                del self.log[:-MAX_LOG_LINES]

    def _write_spec(self, words):
        hosts = self.engine.write_hosts()
        spec = dict(self.spec, command=list(words), mounts=dict(self.spec["mounts"], **{"/etc/hosts": hosts}))
        path = os.path.join(self.engine.work, "spec-%s-%d" % (self.name, time.monotonic_ns()))
        with open(path, "w") as file:
            json.dump(spec, file)
        return path

    def _first_process(self):
        """The process id of the container's process 1, seen from here."""
        with open("/proc/%d/task/%d/children" % (self.process.pid, self.process.pid)) as file:
            children = file.read().split()
        return int(children[0]) if children else None

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def try_run(self, *words, seconds=150):
        """Runs a command in the container; returns its exit code and its output."""
        enter = ["nsenter", "--target", str(self._first_process()), "--mount", "--uts", "--net", "--pid"]
        result = subprocess.run(
            enter + [sys.executable, __file__, "run", self._write_spec(words)],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, timeout=seconds)
        return result.returncode, result.stdout, result.stderr

    def run(self, *words):
        """Returns the output of a command that must succeed."""
        code, output, errors = self.try_run(*words)
        if code:
            raise AssertionError("%s in %s ends with %d: %s%s" % (" ".join(words), self.name, code, output, errors))
        return output

    def terminate(self):
        """Stops it as engines do, and returns its exit code."""
        if self.is_running():
            os.kill(self._first_process(), signal.SIGTERM)
        return self.process.wait(60)

    def kill(self):
        if self.is_running():
            os.kill(self._first_process(), signal.SIGKILL)
            self.process.wait(60)


def enter(spec):
    """Becomes a process in the container."""
    os.chroot(spec["base"])
    os.chdir(spec["directory"])
    os.setgroups(spec["groups"])
    os.setgid(spec["user"][1])
    os.setuid(spec["user"][0])
    os.umask(0o022)
    path = next((found for found in (os.path.join(directory, spec["command"][0])
                                     for directory in spec["environment"]["PATH"].split(":"))
                 if os.path.exists(found)), spec["command"][0])
    os.execve(path, spec["command"], spec["environment"])


def mount(spec):
    """Builds the root directory, in a mount namespace of its own."""
    base = spec["base"]
    command("mount", "--bind", spec["root"], base)
    for path, source in sorted(spec["mounts"].items()):
        command("mount", "--bind", source, base + path)
    for directory in ("dev", "proc"):
        os.makedirs(os.path.join(base, directory), exist_ok=True)
    command("mount", "--bind", "/dev", base + "/dev")
    command("mount", "-t", "proc", "none", base + "/proc")
    command("mount", "-o", "remount,bind,ro", base)
    socket.sethostname(spec["name"])


def main(test):
    """Runs a test with the image that the command line names. If it fails, prints what the containers have logged."""
    isolate()
    with tempfile.TemporaryDirectory() as directory:
        engine = Engine(sys.argv[1], directory)
        try:
            test(engine)
        except BaseException:
            for container in engine.containers:
                print("---- %s\n%s" % (container.name, "\n".join(container.log[-60:])))
            raise
        finally:
            engine.stop()
    print("passed")


def expand(text, variables):
    """Replaces $(NAME) as Kubernetes does: unknown names stay."""
    return re.sub(r"\$\(([^)]*)\)", lambda match: variables.get(match.group(1), match.group(0)), text)


if __name__ == "__main__":
    with open(sys.argv[2]) as file:
        container_spec = json.load(file)
    if sys.argv[1] == "start":
        mount(container_spec)
    enter(container_spec)
