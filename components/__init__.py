"""warren's ComponentResources and settings, with a folder for each topic. The type token
`warren:<folder>:<Class>` says where the code is; the agent keeps its former folder, `warden`, because
states store the token.
"""

__version__ = "0.6.0.dev0"
"""The version of warren. The package's metadata, `warren --version` and the outputs read it here."""

if __name__ == "components":
    # Imported by the folder's name in a checkout. A second copy of each class would not equal the first.
    from warren.old_imports import alias_components

    alias_components()
