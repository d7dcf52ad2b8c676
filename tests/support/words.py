"""Words that a stack without standby copies is never shown."""

import re

COPY_WORDS = re.compile(r"\bcop(?:y|ies|ied)\b|replay|quarantin|watermark|leftovers", re.IGNORECASE)
