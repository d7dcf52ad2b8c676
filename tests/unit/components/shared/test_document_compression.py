import base64

from warren.components.shared.document_compression import MAX_OBJECT_BYTES, pack_document
from warren.components.shared.stack_outputs import encode_outputs_copy

# No time, the best compression, Unix: what releases have deployed from Linux with Python 3.11 and 3.12.
DEPLOYED_HEADER = bytes.fromhex("1f8b0800000000000203")


def test_newer_python_does_not_change_a_deployed_document():
    packed = pack_document(f'{{"name": "{"x" * MAX_OBJECT_BYTES}"}}')
    assert base64.b64decode(packed).startswith(DEPLOYED_HEADER)


def test_newer_python_does_not_change_a_deployed_copy_of_the_outputs():
    assert base64.b64decode(encode_outputs_copy({})).startswith(DEPLOYED_HEADER)
