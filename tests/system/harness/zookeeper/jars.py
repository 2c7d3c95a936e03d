"""Java with the jars of pom.xml, which are fetched at the first call."""
from harness import place


def class_path(profile):
    place.install(profile)
    folder = place.installed() / profile
    return f"{folder}/lib/*:{folder}/classes"


def java(profile, *arguments, heap="256m"):
    """The command for `zookeeper` or `kafka39`, with flags for short runs on a shared machine."""
    return ["java", f"-Xmx{heap}", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-cp", class_path(profile), *map(str, arguments)]
