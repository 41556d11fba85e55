spring:
  application:
    name: orders
  config:
    import: "pharos:"
server:
  port: 0
management:
  endpoints:
    web:
      exposure:
        include: health, pharos
