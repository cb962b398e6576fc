# SPDX-License-Identifier: Apache-2.0
"""The client driver for Consul, on the HTTP API of its key-value store."""
import base64
import json

from server_driver import (UNKNOWN, Driver, Failure, Http, Json, Replica, digest_of, harmless,
                           serve)


def path_of(*parts: str) -> str:
    """Hex keeps a key's slashes and dots away from the URL's normalisation."""
    return "/v1/kv/" + "/".join("k" + part.encode().hex() for part in parts)


def value_of(pair: Json) -> str:
    return base64.b64decode(pair["Value"] or "").decode(errors="replace")


class Consul(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.http = Http(self.address, 8500)

    async def call(self, line: str, body: str = "") -> bytes:
        code, content = await self.http.request(line, body)
        if code == 404 and line.startswith("GET"):
            return b"[]"
        if code != 200:
            raise Failure(UNKNOWN, f"HTTP {code}: {content[:200].decode(errors='replace')}")
        return content

    async def pairs(self, query: str) -> list[Json]:
        found: list[Json] = json.loads(await harmless(self.call("GET " + query)))
        return found

    async def put(self, query: str, value: str) -> bool:
        return json.loads(await self.call("PUT " + query, value)) is True

    async def read(self, key: str) -> str | None:
        found = await self.pairs(path_of(key) + "?consistent")
        return value_of(found[0]) if found else None

    async def write(self, key: str, value: str) -> None:
        await self.put(path_of(key), value)

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        """Consul compares indexes, so a refusal does not prove that the value differs."""
        while True:
            found = await self.pairs(path_of(key) + "?consistent")
            if (value_of(found[0]) if found else None) != old:
                return False
            if await self.put(f"{path_of(key)}?cas={found[0]['ModifyIndex'] if found else 0}", new):
                return True

    async def add(self, key: str, element: str) -> None:
        await self.put(path_of(key, element), element)

    async def read_set(self, key: str) -> list[str]:
        return [value_of(pair) for pair in await self.pairs(path_of(key) + "/?recurse&consistent")]

    async def status(self) -> Json:
        address = json.loads(await self.call("GET /v1/status/leader")).partition(":")[0]
        return {"leader": next((n for n, a in self.addresses.items() if a == address), None)}

    async def replica(self, position: int | None) -> Replica:
        """Nothing is deleted, so the latest change has the position."""
        found = await self.pairs("/v1/kv/?recurse&stale")
        return Replica(max((pair["ModifyIndex"] for pair in found), default=0),
                       digest_of(((pair["Key"], pair["Value"]) for pair in found), "keys"))


if __name__ == "__main__":
    serve(Consul)
