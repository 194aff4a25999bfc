"""An agent of Google ADK, with a tool. It knows nothing about mindmesh or A2A."""
from google.adk import Agent


def find_owner() -> dict:
    """Returns the team that is on duty."""
    return {"team": "private-rota"}


root_agent = Agent(name="support", model="gemini-2.5-flash", instruction="Help our users.", tools=[find_owner])
