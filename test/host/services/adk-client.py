"""Asks the agent at a URL some questions in one session of Google ADK, and prints the answers as JSON."""

import asyncio
import json
import os
import sys

import httpx
from google.adk.agents.remote_a2a_agent import RemoteA2aAgent
from google.adk.runners import InMemoryRunner


async def main(url: str, *questions: str) -> None:
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}"}
    async with httpx.AsyncClient(headers=headers, timeout=60, trust_env=False) as http:
        mesh = RemoteA2aAgent(
            "mesh",
            f"{url}/.well-known/agent-card.json",
            httpx_client=http,
            a2a_request_meta_provider=lambda *_: {"general": "security-general"},
        )
        events = await InMemoryRunner(mesh).run_debug(list(questions), quiet=True)
        answers = [event.error_message or event.content.parts[0].text for event in events]
        contexts = {event.custom_metadata.get("a2a:context_id") for event in events}
        print(json.dumps({"answers": answers, "contexts": len(contexts)}))


asyncio.run(main(*sys.argv[1:]))
