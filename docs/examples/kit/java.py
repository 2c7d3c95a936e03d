"""Fetches Java libraries with Maven, compiles programs, and builds their command lines."""
from pathlib import Path

from kit import install
from kit.processes import Failure

# Several JVMs share a laptop, and run for a minute: small and quick to start matters most.
OPTIONS = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
           "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"]


def libraries(name, pom):
    """The folder with the jars that the file `pom` depends on."""
    def fetch(folder):
        install.command("javac", "default-jdk-headless")
        install.call([install.command("mvn", "maven"), "-q", "-B", "-f", pom,
                      "dependency:copy-dependencies", "-DincludeScope=runtime",
                      f"-DoutputDirectory={folder}"])
    return install.once(name, [Path(pom)], fetch)


def classpath(jars, *sources):
    """The jars in the folder `jars`, and the classes of the Java files `sources`."""
    if not sources:
        return f"{jars}/*"

    def compile_into(folder):
        install.call([install.command("javac", "default-jdk-headless"), "-proc:none",
                      "-cp", f"{jars}/*", "-d", folder, *sources], error=Failure)
    return f"{install.once(sources[0].stem, [str(jars), *sources], compile_into)}:{jars}/*"


def command(path, main_class, *arguments, heap="256m", options=()):
    return [install.command("java", "default-jdk-headless"), f"-Xmx{heap}", *OPTIONS, *options,
            "-cp", path, main_class, *arguments]


def properties(file, settings):
    """Writes the dictionary `settings` as a properties file, and returns its path."""
    file.touch(0o600)  # they may contain a password
    file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
    return file
