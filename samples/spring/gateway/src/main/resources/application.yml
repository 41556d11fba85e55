spring:
  application:
    name: gateway
  cloud:
    gateway:
      server:
        webflux:
          # Routes /orders/** to lb://orders, and likewise for each service as soon as it registers.
          discovery:
            locator:
              enabled: true
