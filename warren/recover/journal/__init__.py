"""The regions' journals: who promoted which region, with all steps, and what was restored.

A journal allows one promotion at a time, lets the next run continue an unfinished one, and tells a later
failover which messages a region had received.
"""
