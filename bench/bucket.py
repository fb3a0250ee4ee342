"""An S3 server in memory that counts requests and bytes, for benchmarks. It checks no signatures, and keeps no versions."""

import bisect
import hashlib
import itertools
import threading
import time
from dataclasses import dataclass
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Optional
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.etree import ElementTree

PAGE_KEYS = 1000
Reply = tuple[int, bytes, dict[str, str]]


@dataclass
class Stored:
    contents: bytes
    seconds: float
    tag: str
    metadata: dict[str, str]


def xml(root: str, inside: str) -> Reply:
    return 200, f"<{root}>{inside}</{root}>".encode(), {}


def error(status: int, code: str) -> Reply:
    return status, f"<Error><Code>{code}</Code><Message>{code}</Message></Error>".encode(), {}


def tag_of(contents: bytes) -> str:
    return f'"{hashlib.md5(contents).hexdigest()}"'


class Bucket(ThreadingHTTPServer):
    """One bucket of any name. Each reply waits for round_trip seconds, and its clock is behind by age seconds."""

    daemon_threads = True
    request_queue_size = 512

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", port), Request)
        self.changed = threading.Condition()
        self.objects: dict[str, Stored] = {}
        self.keys: list[str] = []
        self.uploads: dict[str, dict[int, bytes]] = {}
        self.upload_ids = itertools.count()
        self.round_trip = self.age = 0.0
        self.requests = self.bytes = 0
        self.log: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_: object) -> None:
        """A client that ends drops its connections."""

    def count(self, prefix: str) -> int:
        with self.changed:
            return bisect.bisect_left(self.keys, prefix + "\x7f") - bisect.bisect_left(self.keys, prefix)

    def answer(self, method: str, key: str, query: dict[str, str], headers: dict[str, str], body: bytes) -> Reply:
        if "authorization" not in headers:
            return error(403, "AccessDenied")
        if "uploads" in query or "uploadId" in query:
            return self.upload(method, key, query, body)
        if "delete" in query:
            for element in ElementTree.fromstring(body).iterfind(".//{*}Key"):
                self.delete(element.text or "")
            return xml("DeleteResult", "")
        if not key:
            return self.page(query)
        old = self.objects.get(key)
        if method == "PUT":
            if "if-none-match" in headers and old or "if-match" in headers and (not old or headers["if-match"].strip('"') != old.tag.strip('"')):
                return error(412, "PreconditionFailed")
            return 200, b"", {"ETag": self.put(key, body, {name: value for name, value in headers.items() if name.startswith("x-amz-meta-")})}
        if method == "DELETE":
            self.delete(key)
            return 204, b"", {}
        return self.read(old, headers.get("range")) if old else error(404, "NoSuchKey")

    def put(self, key: str, contents: bytes, metadata: dict[str, str]) -> str:
        if key not in self.objects:
            bisect.insort(self.keys, key)
        self.objects[key] = Stored(contents, time.time() - self.age, tag_of(contents), metadata)
        self.changed.notify_all()
        return self.objects[key].tag

    def delete(self, key: str) -> None:
        if self.objects.pop(key, None):
            self.keys.pop(bisect.bisect_left(self.keys, key))

    @staticmethod
    def read(found: Stored, wanted: Optional[str]) -> Reply:
        headers = {"ETag": found.tag, "Last-Modified": formatdate(found.seconds, usegmt=True), **found.metadata}
        if not wanted:
            return 200, found.contents, headers
        first, last = map(int, wanted.removeprefix("bytes=").split("-"))
        part = found.contents[first:last + 1]
        return 206, part, {**headers, "Content-Range": f"bytes {first}-{first + len(part) - 1}/{len(found.contents)}"}

    def page(self, query: dict[str, str]) -> Reply:
        prefix = query.get("prefix", "")
        first = bisect.bisect_right(self.keys, max(prefix, query.get("continuation-token", ""), query.get("start-after", "")))
        end = bisect.bisect_left(self.keys, prefix + "\x7f")
        keys = self.keys[first:min(end, first + min(PAGE_KEYS, int(query.get("max-keys", PAGE_KEYS))))]
        rows = "".join(f"<Contents><Key>{key}</Key><LastModified>{time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(found.seconds))}</LastModified>"
                       f"<ETag>{found.tag}</ETag><Size>{len(found.contents)}</Size></Contents>" for key in keys for found in [self.objects[key]])
        more = first + len(keys) < end
        return xml("ListBucketResult", f"<IsTruncated>{str(more).lower()}</IsTruncated>{rows}" + (f"<NextContinuationToken>{keys[-1]}</NextContinuationToken>" if more else ""))

    def upload(self, method: str, key: str, query: dict[str, str], body: bytes) -> Reply:
        number = query.get("uploadId")
        if method == "GET":
            return xml("ListPartsResult" if number else "ListMultipartUploadsResult", "<IsTruncated>false</IsTruncated>")
        if not number:
            number = str(next(self.upload_ids))
            self.uploads[number] = {}
            return xml("InitiateMultipartUploadResult", f"<UploadId>{number}</UploadId>")
        if method == "PUT":
            self.uploads[number][int(query["partNumber"])] = body
            return 200, b"", {"ETag": tag_of(body)}
        parts = self.uploads.pop(number)
        if method == "DELETE":
            return 204, b"", {}
        return xml("CompleteMultipartUploadResult", f"<ETag>{self.put(key, b''.join(part for _, part in sorted(parts.items())), {})}</ETag>")


class Request(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Bucket

    def log_message(self, *_: object) -> None:
        pass

    def reply(self) -> None:
        bucket, url = self.server, urlsplit(self.path)
        key, query = unquote(url.path).lstrip("/").partition("/")[2], dict(parse_qsl(url.query, keep_blank_values=True))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with bucket.changed:
            status, contents, headers = bucket.answer(self.command, key, query, {name.lower(): value for name, value in self.headers.items()}, body)
            sent = b"" if self.command == "HEAD" else contents
            bucket.requests += 1
            bucket.bytes += len(body) + len(sent)
            bucket.log.append(f"{self.command} {key or '?' + query.get('prefix', '')} {len(body) + len(sent)}")
        time.sleep(bucket.round_trip)
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(contents))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(sent)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = reply
