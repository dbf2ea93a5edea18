"""Builds and downloads the programs that the measurements need, and knows how to call them."""
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

BENCH = Path(__file__).resolve().parent.parent
ROOT = BENCH.parent
PROGRAMS = BENCH / "programs"
SCRATCH = Path(os.environ.get("BENCH_DIR", "/tmp/bench")).absolute()
CLIENT_JARS = SCRATCH / "lib-client"
LAUNCHER = Path(os.environ.get("BENCH_MILLRACE") or ROOT).absolute() / "bin/millrace"
MILLRACE_JARS = Path(os.environ.get("BENCH_MILLRACE") or ROOT / "dist/target/millrace").absolute() / "lib"
COPY_DEPENDENCIES = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies"


def log(text):
    print(time.strftime("%H:%M:%S"), text, file=sys.stderr, flush=True)


def prepare(with_kafka):
    """Brings everything up to date. Sets JAVA_HOME, so that all brokers and clients run on the same JDK."""
    for program in ("cc", "mvn"):
        if not shutil.which(program):
            sys.exit(f"compare: needs {program}, which is not on the PATH")
    SCRATCH.mkdir(parents=True, exist_ok=True)
    os.environ["BENCH_DIR"] = str(SCRATCH)
    _require("building Millrace", LAUNCHER, "prepare")
    os.environ["JAVA_HOME"] = _jdk_of_launcher()
    compile_c("rawload", "-pthread", "-msse4.2")
    compile_c("limits")
    _download(PROGRAMS / "pom.xml", CLIENT_JARS)
    if with_kafka:
        _download(BENCH / "target-kafka/pom.xml", SCRATCH / "lib-kafka")


def jdk_tool(name):
    return Path(os.environ["JAVA_HOME"], "bin", name)


def java(main, *arguments, jars=CLIENT_JARS, heap="512m"):
    """The command line of a Java client. `main` is the name of a class, or a source file."""
    return words(jdk_tool("java"), f"-Xms{heap}", f"-Xmx{heap}", "-XX:+UseG1GC", "-Dtinylog.level=error",
                 "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                 f"-Dlog4j2.configurationFile={PROGRAMS}/log4j2.properties", "-cp", f"{jars}/*", main, *arguments)


def words(*values):
    return [str(value) for value in values]


def output(*command):
    """Runs a command, which has to succeed, and returns its standard output."""
    return subprocess.run(words(*command), check=True, stdout=subprocess.PIPE, text=True).stdout


def _jdk_of_launcher():
    """The launcher knows where JDKs are installed, so this asks the JVM that it starts."""
    environment = dict(os.environ, MILLRACE_CLI_JVM_OPTS="-XshowSettings:properties")
    printed = subprocess.run([LAUNCHER, "--version"], env=environment, capture_output=True, text=True)
    return re.search(r"java\.home = (.*)", printed.stderr)[1]


def compile_c(name, *flags):
    source, program = PROGRAMS / f"{name}.c", SCRATCH / name
    if _is_stale(program, source):
        _require(f"compiling {source.name}", "cc", "-O2", "-o", program, source, *flags)


def compile_with_librdkafka(name):
    """Returns the program. PKG_CONFIG_PATH can name another librdkafka than that of the system."""
    flags = output("pkg-config", "--cflags", "--libs", "rdkafka").split()
    libraries = output("pkg-config", "--variable=libdir", "rdkafka").strip()
    compile_c(name, "-pthread", "-lm", *flags, f"-Wl,-rpath,{libraries}")
    return SCRATCH / name


def _download(pom, directory):
    stamp = directory / ".complete"
    if _is_stale(stamp, pom):
        shutil.rmtree(directory, ignore_errors=True)
        _require(f"downloading the libraries of {pom.relative_to(ROOT)}", "mvn", "-q", "-B", "-f", pom,
                 COPY_DEPENDENCIES, f"-DoutputDirectory={directory}", "-DincludeScope=runtime")
        stamp.touch()


def _is_stale(product, source):
    return not product.exists() or product.stat().st_mtime < source.stat().st_mtime


def _require(what, *command):
    log(what)
    if subprocess.run(words(*command), stdout=sys.stderr).returncode:
        sys.exit(f"compare: {what} failed")
