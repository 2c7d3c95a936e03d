"""strangers.py SASL-PORT TLS-PORT COUNT SECONDS: keeps so many connections that never log in.
Prints how many it has opened."""

import asyncio
import os
import resource
import struct
import sys

PLAIN_PORT, TLS_PORT, COUNT, SECONDS = map(int, sys.argv[1:])
opened = 0


def request(key, version, body):
    return struct.pack(">ihhih", 10 + len(body), key, version, 1, -1) + body


async def silent(_):
    pass


async def slow(writer):
    for byte in struct.pack(">i", 16_000) + bytes(16_000):
        writer.write(bytes([byte]))
        await asyncio.sleep(4)


async def half_frame(writer):
    writer.write(struct.pack(">i", 16_000) + bytes(15_000))


async def tls_garbage(writer):
    """The start of a large ClientHello, which the server has to keep."""
    writer.write(bytes.fromhex("16030140000101ffff0303") + os.urandom(16_378))


async def wrong_password(writer):
    token = b"\0bob\0" + os.urandom(8).hex().encode()
    writer.write(
        request(17, 1, b"\0\5PLAIN") + request(36, 0, struct.pack(">i", len(token)) + token)
    )


async def stranger(number):
    """Comes back a second after it was closed."""
    global opened
    act = (silent, slow, half_frame, tls_garbage, wrong_password)[number % 5]
    await asyncio.sleep(number / 1000)
    while True:
        try:
            reader, writer = await asyncio.open_connection(
                "127.0.0.1",
                TLS_PORT if act is tls_garbage else PLAIN_PORT,
                local_addr=(f"127.0.1.{1 + number % 7}", 0),
            )
            opened += 1
            acting = asyncio.create_task(act(writer))
            try:
                await reader.read()
            finally:
                acting.cancel()
                writer.transport.abort()
        except OSError:
            pass
        await asyncio.sleep(1)


async def main():
    await asyncio.wait(
        [asyncio.create_task(stranger(number)) for number in range(COUNT)], timeout=SECONDS
    )
    print(opened, flush=True)
    os._exit(0)


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
asyncio.run(main())
