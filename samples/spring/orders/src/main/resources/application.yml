spring:
  application:
    name: orders
  config:
    import: "optional:pharos:"
server:
  port: 0
management:
  endpoints:
    web:
      exposure:
        include: health, pharos
