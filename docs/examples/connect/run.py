"""Kafka Connect copies a file through a topic, while a worker and a broker are killed."""
import json
import re

from kit import connect
from kit.example import run
from kit.processes import require_free
from kit.traffic import traffic


def add_options(parser):
    parser.add_argument("--port", type=int, default=8083, help="of the first worker's REST API; the "
                        "second takes the next one (default: 8083; 0: any free ports)")
    parser.add_argument("--lines", type=int, default=20_000, help="of the file (default: 20000)")


def start_workers(example, plugin_path):
    first = example.options.port
    ports = [require_free(first), require_free(first + 1)] if first else [None, None]
    workers = [connect.Worker(example, f"worker-{number}", port, plugin_path)
               for number, port in enumerate(ports, 1)]
    for worker in workers:
        worker.wait()
    example.say(f"two workers run at {workers[0].url} and {workers[1].url}")
    return workers


def file_connectors(worker):
    classes = [plugin["class"] for plugin in worker.call("GET", "/connector-plugins")]
    return sorted(name.rpartition(".")[2] for name in classes if "FileStream" in name)


def add_plugin(example, workers, plugin_path):
    example.check("file connectors in GET /connector-plugins", file_connectors(workers[0]), [])
    connect.add_plugin(plugin_path, connect.file_plugin())
    example.say("copied connect-file.jar into plugin.path; the workers restart to find it")
    for worker in workers:
        worker.process.stop()
        worker.process.start()
        worker.wait()
    example.check("file connectors now", file_connectors(workers[0]),
                  ["FileStreamSinkConnector", "FileStreamSourceConnector"])


def create_connectors(example, workers, topic):
    """Every worker accepts every request: it forwards a change to the leader of the group."""
    configs = {
        "source": {"connector.class": connect.FILE_SOURCE, "file": str(example.folder / "in.txt"),
                   "topic": topic, "exactly.once.support": "required"},
        "sink": {"connector.class": connect.FILE_SINK, "file": str(example.folder / "out.txt"),
                 "topics": topic},
    }
    for worker, (name, config) in zip(workers, configs.items()):
        worker.create(name, config)
        example.say(f"PUT {worker.url}/connectors/{name}/config")
    example.check("GET /connectors", sorted(workers[0].call("GET", "/connectors")), ["sink", "source"])


def show_tasks(example, worker):
    for name in ("source", "sink"):
        example.say(f"GET /connectors/{name}/status: {json.dumps(worker.tasks(name))}")


def check_topics(example, worker, topic):
    for name in ("source", "sink"):
        path = f"/connectors/{name}/topics"
        topics = example.wait(path, lambda: worker.call("GET", path)[name]["topics"])
        example.check(f"GET {path}", topics, [topic])


def restart_source(example, worker):
    """The restart is over before the next request, but the status topic keeps every state."""
    reader = example.reader(worker.status_topic)

    def states():
        return [json.loads(record.value())["state"] for record in reader.poll()
                if record.key() == b"status-task-source-0"]
    earlier = len(example.wait("the status of the source task", states))
    worker.call("POST", "/connectors/source/restart?includeTasks=true")
    example.wait("the restart", lambda: "RESTARTING" in states()[earlier:] and states()[-1] == "RUNNING")
    example.say(f"POST /connectors/source/restart: {', '.join(states()[earlier:])}")


def kill_worker(example, workers):
    """Kills the worker that runs the source task, and returns the other one."""
    owner = workers[0].tasks("source")[0]["worker_id"]
    victim, survivor = workers if workers[0].id == owner else reversed(workers)
    victim.process.kill()
    example.say(f"kill -9 of the worker {victim.id}; its session expires in 10 s")

    def placement():
        tasks = survivor.tasks("source") + survivor.tasks("sink")
        return [(task["state"], task["worker_id"]) for task in tasks]
    example.wait("the tasks to move", lambda: placement() == [("RUNNING", survivor.id)] * 2)
    show_tasks(example, survivor)
    return survivor


def copied(example):
    """The lines of out.txt. A sink that is killed can leave one without its line feed."""
    file = example.folder / "out.txt"
    return re.findall(r"line \d+\.", file.read_text()) if file.exists() else []


def check_copy(example, worker, topic, lines):
    def has_arrived():
        return worker.tasks("source") and worker.tasks("sink") and lines[-1] in copied(example)
    example.wait("the last line in out.txt", has_arrived, 300)
    reader = example.reader(topic)
    example.wait("the last line in the topic",
                 lambda: any(record.value().decode() == lines[-1] for record in reader.poll()))
    values = [record.value().decode() for record in reader.records]
    example.check("records in the topic", len(values), len(lines))
    example.check("they are the lines of in.txt, once each and in order", values == lines, True)
    copy = copied(example)
    example.check("lines missing in out.txt", len(set(lines) - set(copy)), 0)
    example.figures["lines repeated in out.txt"] = len(copy) - len(lines)
    example.say(f"lines repeated in out.txt: {len(copy) - len(lines)} (a file sink is at-least-once)")


def main(example):
    def append(lines):
        with open(example.folder / "in.txt", "a", encoding="ascii") as file:
            file.writelines(f"{line}\n" for line in lines)

    lines = [f"line {number}." for number in range(max(example.options.lines, 100))]
    plugin_path = example.folder / "plugins"
    plugin_path.mkdir()
    example.start_cluster()
    topic = example.unique("lines")
    example.create_topic(topic, partitions=1)
    workers = start_workers(example, plugin_path)
    add_plugin(example, workers, plugin_path)

    append([])
    create_connectors(example, workers, topic)
    with traffic(append, lines, seconds=40):
        check_topics(example, workers[0], topic)
        restart_source(example, workers[1])
        show_tasks(example, workers[0])
        survivor = kill_worker(example, workers)
        example.kill_leader(topic)
    check_copy(example, survivor, topic, lines)


run(main, __doc__, add_options, users=("connect",))
