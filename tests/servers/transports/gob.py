# SPDX-License-Identifier: Apache-2.0
"""Enough of Go's gob for structs of known types. tests/unit/node/rpc_test.cpp has real bytes."""
BASIC = {"bool": 1, "int": 2, "string": 6}
TYPES = {
    "Header": {"ServiceMethod": "string", "Seq": "int"},
    "Entry": {"term": "int", "command": "string"},
    "[]Entry": "Entry",
    "VoteRequest": {"term": "int", "candidate": "string", "last_log_index": "int",
                    "last_log_term": "int"},
    "VoteReply": {"term": "int", "granted": "bool"},
    "AppendRequest": {"term": "int", "leader": "string", "prev_index": "int", "prev_term": "int",
                      "entries": "[]Entry", "leader_commit": "int"},
    "AppendReply": {"term": "int", "success": "bool", "retry_after": "int"},
}
IDS = BASIC | {name: 65 + place for place, name in enumerate(TYPES)}


def unsigned(number):
    size = (number.bit_length() + 7) // 8
    return bytes([number]) if number < 128 else bytes([256 - size]) + number.to_bytes(size, "big")


def signed(number):
    return unsigned(~number << 1 | 1 if number < 0 else number << 1)


def counted(data):
    return unsigned(len(data)) + data


def value(kind, content):
    if kind in BASIC:
        return {"bool": unsigned, "int": signed, "string": lambda text: counted(text.encode())}[
            kind](content)
    if kind.startswith("[]"):
        return unsigned(len(content)) + b"".join(value(TYPES[kind], one) for one in content)
    data, last = b"", -1
    for place, (name, its_kind) in enumerate(TYPES[kind].items()):
        if content.get(name):
            data += unsigned(place - last) + value(its_kind, content[name])
            last = place
    return data + b"\0"


def definition(kind):
    def pair(name, its_kind):
        return b"\1" + counted(name.encode()) + b"\1" + signed(IDS[its_kind]) + b"\0"

    if kind.startswith("[]"):
        form, rest = b"\2", signed(IDS[TYPES[kind]])
    else:
        fields = [pair(*field) for field in TYPES[kind].items()]
        form, rest = b"\3", unsigned(len(fields)) + b"".join(fields)
    return counted(signed(-IDS[kind]) + form + b"\1" + pair(kind, kind) + b"\1" + rest + b"\0\0")


DEFINITIONS = b"".join(map(definition, TYPES))


def encode(kind, content):
    """With all definitions, as if each message had a new encoder."""
    return DEFINITIONS + counted(signed(IDS[kind]) + value(kind, content))


def read_unsigned(stream):
    first = stream.read(1)[0]
    return first if first < 128 else int.from_bytes(stream.read(256 - first), "big")


def read_value(kind, stream):
    if kind == "string":
        return stream.read(read_unsigned(stream)).decode()
    if kind in BASIC:
        number = read_unsigned(stream)
        return bool(number) if kind == "bool" else number >> 1
    if kind.startswith("[]"):
        return [read_value(TYPES[kind], stream) for _ in range(read_unsigned(stream))]
    fields, place = list(TYPES[kind].items()), -1
    content = {name: {"string": "", "[]Entry": []}.get(its_kind, 0) for name, its_kind in fields}
    while distance := read_unsigned(stream):
        place += distance
        content[fields[place][0]] = read_value(fields[place][1], stream)
    return content


def decode(stream):
    """Returns the type and the content. Raises IndexError if the stream ends first."""
    stream.read(len(DEFINITIONS))
    size = read_unsigned(stream)
    if len(stream.getbuffer()) < stream.tell() + size:
        raise IndexError
    kind = list(TYPES)[(read_unsigned(stream) >> 1) - 65]
    return kind, read_value(kind, stream)
