"""Draws the table of failover.py as an SVG for a slide, once in each language."""
import math

# Colours that stay distinct for colour-blind readers; Glasslog's lines are dashed.
ORANGE, BLUE = "#d55e00", "#0072b2"
SYSTEMS = {"apache-zookeeper": ("Kafka 3.9, ZooKeeper", ORANGE, "none"),
           "apache-kraft": ("Kafka 3.9, KRaft", BLUE, "none"),
           "ours-zookeeper": ("Glasslog, ZooKeeper", ORANGE, "10 8"),
           "ours-kraft": ("Glasslog, KRaft", BLUE, "10 8")}
WORDS = {
    "failover.svg": {
        "title": "The controller is killed: seconds of work after the timeouts",
        "ready_s": "until the new controller is ready",
        "leaders_s": "until all partitions are served",
        "axis": "partitions", "marks": str.maketrans("", "")},
    "failover.pt.svg": {
        "title": "O controlador cai: segundos de trabalho após os timeouts",
        "ready_s": "até o novo controlador ficar pronto",
        "leaders_s": "até todas as partições voltarem",
        "axis": "partições", "marks": str.maketrans(",.", ".,")}}
WIDTH, HEIGHT, TOP, BOTTOM, PANEL_WIDTH = 1280, 720, 150, 560, 430
PANELS = {"ready_s": 90, "leaders_s": 710}  # the column, and its left edge
LINE_HEIGHT = 26


def text(x, y, words, anchor="middle", size=24, colour="#222"):
    return (f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" font-size="{size}" '
            f'fill="{colour}">{words}</text>')


def line(points, colour, dashes="none", width=4):
    path = " ".join(f"{x:.0f},{y:.0f}" for x, y in points)
    return (f'<polyline points="{path}" fill="none" stroke="{colour}" stroke-width="{width}" '
            f'stroke-dasharray="{dashes}"/>')


def panel(table, column, words):
    """Both axes are linear, and both panels have the same ones."""
    left, largest = PANELS[column], max(size for _, size in table)
    longest = max(float(row[name]) for row in table.values() for name in PANELS)
    step = next(step for step in (1, 2, 5, 10, 20, 50, 100) if longest <= 6 * step)
    top = step * math.ceil(longest / step)

    def at(size, seconds):
        return left + PANEL_WIDTH * size / largest, BOTTOM - (BOTTOM - TOP) * seconds / top

    yield text(left + PANEL_WIDTH / 2, TOP - 35, words[column], size=28)
    yield text(left + PANEL_WIDTH / 2, BOTTOM + 70, words["axis"])
    for seconds in range(0, top + 1, step):
        yield line([at(0, seconds), at(largest, seconds)], "#ccc", width=1)
        yield text(left - 12, at(0, seconds)[1] + 8, f"{seconds} s", "end")
    for size in sorted({size for _, size in table if size * 10 >= largest}):
        yield text(at(size, 0)[0], BOTTOM + 34, f"{size:,}".translate(words["marks"]))
    ends = []
    for system, (_, colour, dashes) in SYSTEMS.items():
        rows = sorted((size, float(row[column])) for (name, size), row in table.items()
                      if name == system)
        points = [at(*row) for row in rows]
        yield line(points, colour, dashes)
        fill = colour if dashes == "none" else "white"
        yield from (f'<circle cx="{x:.0f}" cy="{y:.0f}" r="6" fill="{fill}" stroke="{colour}" '
                    'stroke-width="3"/>' for x, y in points)
        ends += [(seconds, colour) for size, seconds in rows if size == largest]
    y = math.inf
    for seconds, colour in sorted(ends):
        y = min(at(largest, seconds)[1] + 8, y - LINE_HEIGHT)
        label = f"{seconds:.1f} s" if seconds >= 1 else f"{seconds * 1000:.0f} ms"
        yield text(left + PANEL_WIDTH + 14, y, label.translate(words["marks"]), "start",
                   colour=colour)


def picture(table, words):
    yield (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" '
           'font-family="sans-serif">')
    yield f'<rect width="{WIDTH}" height="{HEIGHT}" fill="white"/>'
    yield text(WIDTH / 2, 55, words["title"], size=34)
    for column in PANELS:
        yield from panel(table, column, words)
    for index, (label, colour, dashes) in enumerate(SYSTEMS.values()):
        x, y = 25 + index // 2 * 620 + index % 2 * 335, HEIGHT - 36
        yield line([(x, y), (x + 46, y)], colour, dashes)
        yield text(x + 56, y + 8, label, "start", size=23)
    yield "</svg>"


def write(table, folder):
    for name, words in WORDS.items():
        (folder / name).write_text("\n".join(picture(table, words)) + "\n", encoding="utf-8")
