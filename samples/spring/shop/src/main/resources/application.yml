spring:
  application:
    name: shop
server:
  port: 0
