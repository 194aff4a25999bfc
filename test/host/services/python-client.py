"""Asks the agent at a URL with the official A2A SDK, and prints what it learns as JSON."""

import asyncio
import json
import os
import sys
import uuid

import httpx
from a2a.client import ClientConfig, create_client
from a2a.types import CancelTaskRequest, GetTaskRequest, Message, Part, Role, SendMessageRequest, TaskState
from a2a.utils.errors import TaskNotFoundError


async def main(url: str, endless: str) -> None:
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}"}
    async with httpx.AsyncClient(headers=headers, timeout=60, trust_env=False) as http:
        client = await create_client(url, ClientConfig(httpx_client=http))

        async def send(text: str, **configuration):
            message = Message(message_id=str(uuid.uuid4()), role=Role.ROLE_USER, parts=[Part(text=text)])
            message.metadata["general"] = "security-general"
            request = SendMessageRequest(message=message, configuration=configuration)
            return [response async for response in client.send_message(request)][-1].task

        answered = await send("Why is checkout slow?")
        stored = await client.get_task(GetTaskRequest(id=answered.id))
        running = await send(endless, return_immediately=True)
        cancelled = await client.cancel_task(CancelTaskRequest(id=running.id))
        try:
            await client.get_task(GetTaskRequest(id="unknown"))
            is_unknown_refused = False
        except TaskNotFoundError:
            is_unknown_refused = True
        report = {
            "states": [TaskState.Name(task.status.state) for task in (answered, stored, cancelled)],
            "answers": [[artifact.name, artifact.parts[0].text] for artifact in stored.artifacts],
            "isUnknownRefused": is_unknown_refused,
        }
        print(json.dumps(report))


asyncio.run(main(*sys.argv[1:]))
