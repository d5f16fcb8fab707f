#!/usr/bin/env python3
"""A participant in plain Python: a warehouse whose stock changes only if the whole transaction commits.

    TRANSACTION_SECRET=... python3 participant.py NAME PORT DATABASE-FILE [COORDINATOR-URL]

It accepts calls that are signed with the services' secret, implements the contract's callbacks (prepare, commit, abort),
stores its branches in an SQLite file, and queries the coordinator about branches that have received no decision.
It supports neither tickets, sagas nor tokens, so it listens only on loopback. Standard library only.
"""
import hmac, json, os, re, secrets, sqlite3, sys, threading, time, urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

NAME, PORT, FILE = sys.argv[1], int(sys.argv[2]), sys.argv[3]
COORDINATOR = sys.argv[4] if len(sys.argv) > 4 else "http://127.0.0.1:8700"
SECRET = os.environ.get("TRANSACTION_SECRET") or sys.exit("Set TRANSACTION_SECRET to the secret of the calling services.")
CLUSTER = "concordat"  # the coordinators' concordat.cluster-id
INSTANCE = str(PORT)  # may stay the same after a restart, because held branches are in the file too
SIGNED = "branch cluster cut held-by origin prepare rules saga-timeout sent snapshots steps timeout".split()

database = sqlite3.connect(FILE, check_same_thread=False, isolation_level=None)
database.execute("PRAGMA synchronous = FULL")
database.execute("CREATE TABLE IF NOT EXISTS stock (items INTEGER CHECK (items >= 0))")
database.execute("""CREATE TABLE IF NOT EXISTS branch (
    id TEXT, branch TEXT, items INTEGER, state TEXT, deadline REAL, PRIMARY KEY (id, branch))""")
database.execute("CREATE TABLE IF NOT EXISTS call (id TEXT, call TEXT, branch TEXT, receipt TEXT, PRIMARY KEY (id, call))")
if not database.execute("SELECT 1 FROM stock").fetchone():
    database.execute("INSERT INTO stock VALUES (10)")
one_at_a_time = threading.Lock()


class Problem(Exception):
    """A failed call, which leaves nothing. `abort` is the reason for which its caller must abort."""

    def __init__(self, status, slug, detail, abort=None):
        self.status, self.body = status, {"type": "urn:concordat:problem:" + slug, "status": status, "detail": detail}
        self.headers = {"Concordat-Branches": "", **({"Concordat-Abort": f'"{abort}"'} if abort else {})}


def read_context(header):
    """Returns the transaction and the parameters of a Concordat-Transaction header with a valid signature."""
    transaction = header.split(";")[0].strip()
    values = dict(re.findall(r';\s*([a-z-]+)=("(?:[^"\\]|\\.)*"|[^;\s]+)', header))
    canonical = {name: value if re.match(r'["\d]', value) else f'"{value}"' for name, value in values.items()}
    message = f"concordat-transaction:{transaction}" + "".join(f";{n}={canonical[n]}" for n in SIGNED if n in canonical)
    context = {name: value.strip('"') for name, value in values.items()}
    expected = hmac.new(SECRET.encode(), message.encode(), "sha256").hexdigest()
    if not (hmac.compare_digest(expected.encode(), context.get("signature", "").encode())
            and abs(time.time() - int(context.get("sent", 0))) <= 300):
        raise Problem(403, "invalid-signature", "The signature is missing, wrong or too old.", "invalid-signature")
    if "timeout" not in context or "branch" not in context:
        raise Problem(400, "invalid-request", "The header needs a branch and a timeout. Sagas are not supported.")
    if context.get("cluster", CLUSTER) != CLUSTER:
        raise Problem(409, "unknown-cluster", f"This service uses only the cluster {CLUSTER}.")
    return transaction.strip('"'), context


def state_of(key):
    row = database.execute("SELECT state, items FROM branch WHERE id = ? AND branch = ?", key).fetchone()
    return row if row else (None, 0)


def remember(key, state):
    database.execute("INSERT INTO branch VALUES (?, ?, 0, ?, 0) ON CONFLICT DO UPDATE SET state = excluded.state", (*key, state))


def available(transaction):
    """The items that are neither promised to a prepared branch nor reserved by this transaction's earlier calls."""
    return database.execute("""SELECT (SELECT items FROM stock) - coalesce(sum(items), 0) FROM branch
        WHERE state = 'prepared' OR (state = 'working' AND id = ?)""", (transaction,)).fetchone()[0]


def work(key, items, context):
    """The business call: reserves items in this branch."""
    if not 0 <= items <= available(key[0]):
        raise Problem(409, "out-of-stock", f"{NAME} has {available(key[0])} items left.")
    database.execute("INSERT INTO branch VALUES (?, ?, ?, 'working', ?) ON CONFLICT DO UPDATE SET items = items + excluded.items",
                     (*key, items, time.time() + int(context["timeout"]) / 1000))


def reserve_and_prepare(transaction, context, items):
    """Handles a call with early prepare: it has a branch of its own, and the response carries the vote."""
    key = (transaction, context["branch"])
    if state_of(key)[0]:
        return None  # a duplicate, or late work of an aborted branch
    work(key, items, context)
    return {"Concordat-Branches": f'"{key[1]}";participant="{NAME}";vote={prepare(key)["result"]}'}


def reserve_and_hold(transaction, context, items):
    """Handles a call with prepare=on-request, which continues the transaction's open branch."""
    call = context["branch"]
    first = database.execute("SELECT branch FROM branch WHERE id = ?", (transaction,)).fetchone()
    key = (transaction, first[0] if first else call)
    if state_of(key)[0] not in (None, "working"):
        return None  # too late: the vote never changes
    if database.execute("SELECT 1 FROM call WHERE id = ? AND call = ?", (transaction, call)).fetchone():
        remember(key, "aborted")  # a duplicate: it is unknown which response the caller received
        return None
    work(key, items, context)
    receipt = secrets.token_hex(8)
    database.execute("INSERT INTO call VALUES (?, ?, ?, ?)", (transaction, call, key[1], receipt))
    return {"Concordat-Branches": f'"{key[1]}";participant="{NAME}";instance="{INSTANCE}"',
            "Concordat-Receipts": f'"{key[1]}";sum="{receipt}";call="{call}"'}


def prepare(key):
    if state_of(key)[0] == "working" and available(key[0]) >= 0:
        remember(key, "prepared")
    if state_of(key)[0] not in ("prepared", "committed"):
        remember(key, "aborted")  # also for an unknown branch, so that late work is rejected
        return {"result": "refused"}
    receipts = database.execute("SELECT receipt FROM call WHERE id = ? AND branch = ?", key)
    return {"result": "prepared", "detail": f"receipts={sum(int(row[0], 16) for row in receipts) % 2**64:016x}"}


def commit(key):
    state, items = state_of(key)
    if state == "prepared":
        database.execute("UPDATE stock SET items = items - ?", (items,))
        remember(key, "committed")
    return {"result": "done" if state in ("prepared", "committed") else "hazard"}


def abort(key):
    if state_of(key)[0] == "committed":
        return {"result": "retry"}  # only possible after a protocol violation; keep it visible at the coordinator
    remember(key, "aborted")
    return {"result": "done"}


CALLBACKS = {"/prepare": prepare, "/commit": commit, "/abort": abort}


def atomically(step, *arguments):
    with one_at_a_time:
        database.execute("BEGIN IMMEDIATE")
        try:
            result = step(*arguments)
            database.execute("COMMIT")  # durable before the response is sent
            return result
        except BaseException:
            database.execute("ROLLBACK")
            raise


def execute(step, order):
    """Returns the results of an order. `instance` is on the order: only the holder may prepare a held branch."""
    if order["coordinator"] != CLUSTER:
        raise Problem(409, "foreign-cluster", f"This service accepts orders only from the cluster {CLUSTER}.")
    elsewhere = step is prepare and order.get("instance", INSTANCE) != INSTANCE
    return [{**one, **({"result": "refused"} if elsewhere else atomically(step, (one["transaction"], one["branch"])))}
            for one in order["branches"]]


def confirmation(context):
    """The single-transaction rules hold here: every write joins, later calls see it, and a failed call leaves nothing."""
    rules = {"Concordat-Rules": "single-transaction"} if context.get("rules") == "single-transaction" else {}
    return {"Vary": "Concordat-Transaction", "Concordat-Branches": "", **rules}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.serve(self.post)

    def do_GET(self):
        self.serve(self.get)

    def post(self):
        body = json.loads(self.read_body() or "{}")
        if self.path in CALLBACKS:
            return {"results": execute(CALLBACKS[self.path], body)}, {}
        if self.path != "/reserve":
            raise Problem(404, "not-found", "Send POST /reserve.")
        if "Concordat-Transaction" not in self.headers:
            raise Problem(400, "invalid-request", "A reservation needs a Concordat-Transaction header.", "unlisted-host")
        transaction, context = read_context(self.headers["Concordat-Transaction"])
        reserve = reserve_and_hold if context.get("prepare") == "on-request" else reserve_and_prepare
        headers = atomically(reserve, transaction, context, body["items"])
        if not headers:
            raise Problem(409, "branch-refused", "This call is a duplicate, or its branch has already voted.")
        return {"reserved": body["items"]}, {**confirmation(context), **headers}

    def get(self):
        header = self.headers.get("Concordat-Transaction")
        transaction, context = read_context(header) if header else (None, {})
        with one_at_a_time:
            items, waiting = database.execute("""SELECT
                (SELECT items FROM stock) - (SELECT coalesce(sum(items), 0) FROM branch WHERE state = 'working' AND id = ?),
                (SELECT count(*) FROM branch WHERE state = 'prepared')""", (transaction,)).fetchone()
        return {"participant": NAME, "items": items, "inDoubt": waiting}, confirmation(context) if header else {}

    def read_body(self):
        """Java's HTTP clients often send a body in chunks."""
        if self.headers.get("Transfer-Encoding") != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size + 2)[:size]
        self.rfile.readline()
        return body

    def serve(self, handle):
        try:
            status, media_type, (content, headers) = 200, "application/json", handle()
        except Problem as problem:
            status, media_type, content, headers = problem.status, "application/problem+json", problem.body, problem.headers
        data = json.dumps(content).encode()
        self.send_response(status)
        for name, value in {"Content-Type": media_type, "Content-Length": len(data), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_):
        pass


def request(method, path, body):
    sent = urllib.request.Request(COORDINATOR + path, json.dumps(body).encode(), {"Content-Type": "application/json"}, method=method)
    return json.load(urllib.request.urlopen(sent, timeout=5))


def keep_in_touch():
    """Renews the lease, and queries the outcome of open branches, so that they end even without a callback."""
    while True:
        try:
            request("PUT", f"/v1/participants/{NAME}/instances/{INSTANCE}", {"url": f"http://127.0.0.1:{PORT}"})
            with one_at_a_time:
                rows = database.execute("SELECT id, branch, deadline FROM branch WHERE state IN ('working', 'prepared')").fetchall()
            if rows:
                inquiries = [{"transaction": t, "branch": b, "expired": time.time() > d, "participant": NAME} for t, b, d in rows]
                for found in request("POST", "/v1/outcomes", {"inquiries": inquiries[:1000]})["outcomes"]:
                    if found["outcome"] != "pending":
                        step = commit if found["outcome"] == "commit" else abort
                        atomically(step, (found["transaction"], found["branch"]))
        except OSError as problem:
            print(f"{NAME}: coordinator not reached: {problem}", file=sys.stderr)
        time.sleep(5)


threading.Thread(target=keep_in_touch, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", PORT), Handler).serve_forever()
