<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>chart</id>
  <formats>
    <format>tgz</format>
  </formats>
  <baseDirectory>pharos</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/chart</directory>
      <outputDirectory />
      <!-- A symbolic link, which Helm follows in the source tree. -->
      <excludes>
        <exclude>monitoring</exclude>
        <exclude>monitoring/**</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../monitoring</directory>
      <outputDirectory>monitoring</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
