"""Requests to Kafdrop, and what a reader sees in its pages."""

import html.parser
import json
import re
import struct
import time
import urllib.error
import urllib.parse
import urllib.request

url = None  # `check.main` sets it.
# The addresses that were requested, and those that pages refer to.
visited, named = [], set()


def same(is_, must, what="answer"):
    assert is_ == must, f"{what} is {is_!r}, must be {must!r}"


# Kafdrop


class Page(html.parser.HTMLParser):
    """rows: the cells of each table row; text: all that a reader sees; messages: (partition or
    None, offset, key, headers, text)"""

    def __init__(self, source):
        super().__init__()
        self.rows, self.out, self.hidden, self.cell = [], [], 0, False
        self.feed(source)
        self.rows = [[" ".join(c.split()) for c in r] for r in self.rows]
        self.text = " ".join("".join(self.out).split())
        self.messages = [
            (int(p) if p else None, int(o), k, h, m)
            for p, o, k, h, m in re.findall(
                (
                    "(?:Partition: ([0-9]+) )?Offset: ([0-9]+) Key: (.*?) Timestamp: [-0-9]+ "
                    "[0-9:.]+ Headers: (.*?) \1(.*?)\2"
                ),
                self.text,
            )
        ]

    def handle_starttag(self, tag, attributes):
        self.hidden += tag in ("script", "style")
        if tag == "tr":
            self.rows.append([])
        if tag in ("td", "th"):
            self.rows[-1].append("")
        self.cell = tag in ("td", "th") or self.cell and tag != "tr"
        if tag == "pre":
            self.out.append(" \1")

    def handle_endtag(self, tag):
        self.hidden -= tag in ("script", "style")
        self.cell = self.cell and tag not in ("td", "th")
        self.out.append(
            "\2 " if tag == "pre" else " " if tag in ("td", "th", "tr", "div", "option") else ""
        )

    def handle_data(self, data):
        if self.hidden:
            return
        self.out.append(data)
        if self.cell:
            self.rows[-1][-1] += data


class Stay(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_):
        return None


browser = urllib.request.build_opener(Stay)


def why(text):
    causes = re.findall(r"(?:Caused by: |id=\"errorMessage\">|<p>(?=Error ))([^\n<]+)", text)
    return html.unescape(causes[-1]) if causes else text[:200]


def ask(path, accept="text/html,*/*;q=0.8", form=None, body=None, status=200):
    visited.append(
        ("GET" if form is None and body is None else "POST", path.split("?")[0], "json" in accept)
    )
    data = (
        urllib.parse.urlencode(form).encode()
        if form is not None
        else None
        if body is None
        else json.dumps(body).encode()
    )
    r = urllib.request.Request(
        url + path,
        data,
        {"Accept": accept, **({"Content-Type": "application/json"} if body is not None else {})},
    )
    try:
        with browser.open(r, timeout=150) as a:
            got, text = a.status, a.read().decode()
    except urllib.error.HTTPError as e:
        got, text = e.code, e.read().decode()
    if "<html>" in text:
        named.update(re.findall(r'(?:src|href)="(/(?:css|js|images)/[^"]+)"', text))
    if got != status:
        raise AssertionError(f"{path} answers {got}: {why(text)}")
    broken = re.search(
        r"FreeMarker template error.*?==(?:>|&gt;)(.*?)\n", text, re.S
    )  # these come with status 200
    assert not broken, f"{path}: the page breaks off at {broken[1]}"
    return text


def page(path, **more):
    return Page(ask(path, **more))


def data(path, **more):
    return json.loads(ask(path, "application/json", **more))


# the broker


def until(what, must, name="answer", seconds=10):
    end = time.time() + seconds
    while what() != must and time.time() < end:
        time.sleep(0.3)
    same(what(), must, name)


def string(s):
    return struct.pack(">h", len(s)) + s.encode()
