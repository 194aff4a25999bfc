"""An agent of Pydantic AI with a scripted model, served by FastA2A. It answers with a typed output."""
import json
import sys

import uvicorn
from fasta2a.pydantic_ai import agent_to_a2a
from pydantic import BaseModel
from pydantic_ai import Agent, ModelResponse, ToolCallPart
from pydantic_ai.models.function import FunctionModel


class Finding(BaseModel):
    severity: str
    title: str
    line: int | None = None


class Answer(BaseModel):
    analysis: str
    findings: list[Finding]


def model(messages, info):
    instructions, task = (part.content for part in messages[0].parts)
    text = f"{instructions} {json.loads(task)['data']['issue']['title']}"
    answer = {"analysis": text, "findings": [{"severity": "low", "title": "No version"}]}
    return ModelResponse(parts=[ToolCallPart(info.output_tools[0].name, answer)])


port = int(sys.argv[1])
app = agent_to_a2a(Agent(FunctionModel(model), output_type=Answer), url=f"http://127.0.0.1:{port}")
uvicorn.run(app, host="127.0.0.1", port=port)
