"""Edge cases of the Kafka protocol, asked with plain bytes.

`judge` asks and compares, `steps` prepares, and `builders` makes requests. The other modules have
the cases, one function for each area. The text of a case is its key in the recording.
"""
