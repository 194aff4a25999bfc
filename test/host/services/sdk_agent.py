"""An agent on the official A2A SDK. It prints each message's id, and answers after a line on stdin."""
import asyncio
import json
import sys

import uvicorn
from a2a.helpers import new_task_from_user_message, new_text_part
from a2a.server.agent_execution import AgentExecutor
from a2a.server.request_handlers import DefaultRequestHandler
from a2a.server.routes import create_agent_card_routes, create_jsonrpc_routes, create_rest_routes
from a2a.server.tasks import InMemoryTaskStore, TaskUpdater
from a2a.types import AgentCapabilities, AgentCard, AgentInterface
from starlette.applications import Starlette


class Executor(AgentExecutor):
    async def execute(self, context, queue):
        print("started", context.message.message_id, flush=True)
        await queue.enqueue_event(new_task_from_user_message(context.message))
        updater = TaskUpdater(queue, context.task_id, context.context_id)
        await updater.start_work()
        await asyncio.to_thread(sys.stdin.readline)
        instructions, task = (part.text for part in context.message.parts)
        await updater.add_artifact([new_text_part(f"{instructions} {json.loads(task)['data']['issue']['title']}")])
        await updater.complete()

    async def cancel(self, context, queue):
        print("cancelled", flush=True)
        await TaskUpdater(queue, context.task_id, context.context_id).cancel()


port, binding = int(sys.argv[1]), sys.argv[2]
interface = AgentInterface(url=f"http://127.0.0.1:{port}", protocol_binding=binding, protocol_version="1.0")
card = AgentCard(name="echo", version="1", capabilities=AgentCapabilities(), supported_interfaces=[interface])
handler = DefaultRequestHandler(agent_executor=Executor(), task_store=InMemoryTaskStore(), agent_card=card)
routes = create_jsonrpc_routes(handler, "/") if binding == "JSONRPC" else create_rest_routes(handler)
uvicorn.run(Starlette(routes=[*create_agent_card_routes(card), *routes]), host="127.0.0.1", port=port)
