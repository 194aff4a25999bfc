"""Lints the changed lines of Python in a pull request. Needs `ruff` in PATH. See docs/services.md."""
import json
import os
import subprocess
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# Ruff reads stdin, so no file is written. With --exit-zero, it fails only if it could not lint.
RUFF = ["ruff", "check", "--isolated", "--no-cache", "--exit-zero", "--select=F", "--output-format=json"]


def lint(file):
    command = [*RUFF, f"--stdin-filename={file['path']}", "-"]
    ruff = subprocess.run(command, input=file["content"].encode(), stdout=subprocess.PIPE, check=True, timeout=60)
    changed = set(file["changed_lines"])
    return [
        # A finding of `high` or `critical` fails the check.
        {"severity": "high", "title": each["message"], "detail": each["url"] or "",
         "where": file["path"], "line": each["location"]["row"]}
        for each in json.loads(ruff.stdout)
        # An old warning elsewhere in the file must not block this change.
        if changed.intersection(range(each["location"]["row"], each["end_location"]["row"] + 1))
    ]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            task = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            files = [file for file in task["files"] if file["path"].endswith(".py") and "content" in file]
            findings = [finding for file in files for finding in lint(file)]
            status, answer = 200, {"analysis": "", "findings": findings}
        except Exception as error:  # An answer without findings would pass the check.
            status, answer = 500, {"error": repr(error)}
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())


address = (os.environ.get("LISTEN_HOST", "127.0.0.1"), int(os.environ.get("PORT", "8001")))
ThreadingHTTPServer(address, Handler).serve_forever()
