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
          # Retries a GET if its instance has crashed.
          default-filters:
            - name: Retry
              args:
                retries: 20
