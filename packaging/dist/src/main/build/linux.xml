<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>linux-x64</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>pharos-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/linux</directory>
      <outputDirectory />
    </fileSet>
  </fileSets>
</assembly>
