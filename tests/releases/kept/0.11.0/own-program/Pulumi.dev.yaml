config:
  orders:image: worker:1
