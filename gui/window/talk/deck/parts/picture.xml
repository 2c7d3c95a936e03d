<p:pic>
  <p:nvPicPr>
    <p:cNvPr id="%1" name="%2" descr="%3"/>
    <p:cNvPicPr><a:picLocks noChangeAspect="1"/></p:cNvPicPr>
    <p:nvPr/>
  </p:nvPicPr>
  <p:blipFill><a:blip r:embed="%4"/><a:stretch><a:fillRect/></a:stretch></p:blipFill>
  <p:spPr>%5</p:spPr>
</p:pic>
