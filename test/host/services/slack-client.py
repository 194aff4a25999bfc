"""Reacts to mentions with Slack's official SDK, and prints each hello and envelope as a line of JSON.

It acknowledges only retries. It runs until its standard input ends.
"""

import json
import os
import sys

from slack_sdk import WebClient
from slack_sdk.socket_mode import SocketModeClient
from slack_sdk.socket_mode.response import SocketModeResponse


def answer(client, request) -> None:
    event = request.payload["event"]
    print(json.dumps([event["type"], event["ts"], event["user"], request.retry_attempt]), flush=True)
    if request.retry_attempt > 0:
        client.send_socket_mode_response(SocketModeResponse(envelope_id=request.envelope_id))
        client.web_client.reactions_add(channel=event["channel"], timestamp=event["ts"], name="eyes")


def greet(_client, message, _raw) -> None:
    if message.get("type") == "hello":
        print(json.dumps("hello"), flush=True)


web = WebClient(token=os.environ["BOT_TOKEN"], base_url=f"{sys.argv[1]}/")
socket = SocketModeClient(app_token=os.environ["APP_TOKEN"], web_client=web)
socket.socket_mode_request_listeners.append(answer)
socket.message_listeners.append(greet)
socket.connect()
sys.stdin.read()
socket.close()
