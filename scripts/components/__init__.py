"""What is generated from the public components: their argument types, schema and reference."""
