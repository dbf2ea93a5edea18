"""The rows of the benchmarks, one module each; `harness`, `admin`, `load`, `options`, `report` and `targets` are shared."""
