"""Detects what is wrong with a region, and who is primary, from what the regions' agents report.

Pure functions: `warren status` shows their results.
"""
